---
says: |
  After an update of a device's driver, a hook of runc fails with an error of three lines. Shortly before, the level of containerd's log
  was changed, which has nothing to do with it. The pods of the shop are replaced, and the new ones do not start.
nodes: [w1]
steps:
  - sh: |
      printf '\n%s\n%s\n' '[debug]' '  level = "warn"' >>/etc/containerd/config.toml
      systemctl restart containerd
      runc=$(command -v runc)
      mv "$runc" "$runc.real"
      cat >"$runc" <<'END'
      #!/bin/sh
      case " $* " in *' create '*) ;; *) exec "$0.real" "$@" ;; esac
      for word; do [ "${before:-}" != --log ] || log=$word; before=$word; done
      said='runc create failed: error running hook #0: exit status 1, stdout: , stderr: using the legacy mode'
      said="$said\\ndevice-cli: initialization error: driver library version mismatch\\nsee the log of the toolkit"
      printf '{"level":"error","msg":"%s"}\n' "$said" >>"$log"
      exit 1
      END
      chmod +x "$runc"
  - nodes: [m1]
    sh: kubectl --kubeconfig /etc/kubernetes/admin.conf -n shop rollout restart deployment web
