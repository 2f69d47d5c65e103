says: |
  The Secret of the shop's agent has a token that a lost service account key has signed, as after a replacement of sa.key. Kubernetes has
  renewed all other tokens, but never renews this one. Needs the layout shop.
nodes: [m1]
steps:
  - sh: |
      export KUBECONFIG=$ADMIN
      coded() { base64 -w0 | tr '+/' '-_' | tr -d =; }
      openssl genrsa -out /run/lost.key 2048 2>/dev/null
      id=$(openssl pkey -in /run/lost.key -pubout -outform DER | openssl dgst -sha256 -binary | coded)
      claims=$(kubectl -n shop get secret agent-token -o 'jsonpath={.data.token}' | base64 -d | cut -d. -f2)
      signed=$(printf '{"alg":"RS256","kid":"%s"}' "$id" | coded).$claims
      token=$signed.$(printf %s "$signed" | openssl dgst -sha256 -sign /run/lost.key | coded)
      rm /run/lost.key
      kubectl -n shop patch secret agent-token -p "{\"stringData\": {\"token\": \"$token\"}}"
      kubectl -n shop delete pods -l app=agent
      timeout 120 sh -c 'until kubectl -n shop get pods -l app=agent | grep -qE "Error|BackOff"; do sleep 1; done'
