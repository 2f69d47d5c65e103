says: |
  The ConfigMap with the parameters of an admission policy was deleted, so that no pod of kube-system is accepted, and CoreDNS has lost its
  own. An operator whose webhook converts its custom resources has no pod either.
nodes: [m1]
steps:
  - sh: |
      k="kubectl --kubeconfig /etc/kubernetes/admin.conf"
      $k apply -f - <<EOF
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicy
      metadata: {name: registries}
      spec:
        paramKind: {apiVersion: v1, kind: ConfigMap}
        matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}
        validations: [{expression: "object.spec.containers.all(c, c.image.startsWith(params.data.registry))"}]
      ---
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicyBinding
      metadata: {name: registries}
      spec:
        policyName: registries
        paramRef: {name: registries, namespace: default, parameterNotFoundAction: Deny}
        validationActions: [Deny]
      ---
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata: {name: things.example.org}
      spec:
        group: example.org
        scope: Cluster
        names: {plural: things, kind: Thing}
        versions:
          - {name: v1beta1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}
          - {name: v1, served: true, storage: false, schema: {openAPIV3Schema: {type: object}}}
      EOF
      $k wait --for condition=established crd/things.example.org
      echo '{"apiVersion": "example.org/v1beta1", "kind": "Thing", "metadata": {"name": "one"}}' | $k create -f -
      $k patch crd things.example.org --type merge -p '{"spec": {"conversion": {"strategy": "Webhook", "webhook": {
          "conversionReviewVersions": ["v1"], "clientConfig": {"service": {"namespace": "default", "name": "things"}}}}}}'
      timeout 60 sh -c "while $k run try --image=x --dry-run=server; do sleep 1; done"
      $k -n kube-system delete pods -l k8s-app=kube-dns --wait=false
      $k get things.v1.example.org --request-timeout=3s || :
