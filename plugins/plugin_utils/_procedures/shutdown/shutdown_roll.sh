# shellcheck shell=sh
# Lists what only an API server knows about the pods of a shutdown: their controllers, their sidecars, their roles,
# and the addresses at which they are reached. KR_ARG_CONF is the kubeconfig. Only reads.
# Needs: list.sh fields.sh
# Requires: conf
# shellcheck disable=SC2034 # lib.sh reads it
KR_NO_JOURNAL=1

# kr_off_list PATH 'NAME=FIELD …': print these fields of each object in the list.
kr_off_list() {
  kr_lists_within 20 kr_list "$KR_ARG_CONF" 9 "$1?includeObject=Object" | kr_fields row "$2"
}

kr_off_list /api/v1/pods 'uid=metadata.uid address=status.podIPs.*.ip host_network=spec.hostNetwork
  kind=metadata.ownerReferences.*.kind?controller=true controller=metadata.ownerReferences.*.name?controller=true
  api_version=metadata.ownerReferences.*.apiVersion?controller=true
  namespace=metadata.namespace name=metadata.name label=metadata.labels
  claim=spec.volumes.*.persistentVolumeClaim.claimName
  sidecar=spec.initContainers.*.name?restartPolicy=Always'
kr_off_list /api/v1/services 'namespace=metadata.namespace name=metadata.name address=spec.clusterIP
  address=spec.clusterIPs address=spec.externalIPs address=status.loadBalancer.ingress.*.ip'
kr_off_list /api/v1/endpoints 'namespace=metadata.namespace name=metadata.name uid=subsets.*.addresses.*.targetRef.uid
  uid=subsets.*.notReadyAddresses.*.targetRef.uid'
