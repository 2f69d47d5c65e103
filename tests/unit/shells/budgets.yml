---
# Programs that one look may start on a master: a whole one, and by section (discovery: before them all). Each costs every
# node about a millisecond, a dozen times a run: before you raise a number, look for a program that is started anyway.
whole: 120
discovery: 27
host: 15
runtime: 4
pki: 22
kubelet: 20
etcd: 20
apiserver: 9
rbac: 9
controllers: 15
