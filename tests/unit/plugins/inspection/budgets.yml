---
# Programs that one look may start on a master: a whole one, and by section (discovery: before them all). Each costs every
# node about a millisecond, a dozen times a run: before you raise a number, look for a program that is started anyway.
# Its kubelet and controllers do not run, so their numbers include reading how they ended (ending.sh), which a healthy node is spared.
whole: 147
discovery: 27
host: 21
runtime: 4
pki: 22
kubelet: 28
etcd: 20
apiserver: 9
rbac: 9
controllers: 24
