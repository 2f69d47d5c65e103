# shellcheck shell=sh disable=SC2034 # the scripts read what these functions set
# The runtime interface, and its fallback for unknown runtimes. Each file here defines the same functions, and the
# controller sends the file that KR_ARG_RUNTIME names. A function fails if the runtime does not support it.

# kr_rt_answers: succeed if the daemon answers at KR_ARG_SOCKET or, without a client, if KR_ARG_UNIT is active.
kr_rt_answers() { kr_runtime_active; }
# kr_rt_serves_kubelet: succeed if the daemon has loaded the service that the kubelet talks to.
kr_rt_serves_kubelet() { :; }
# kr_rt_before_start: reset the failed state of the units that the daemon needs.
kr_rt_before_start() { :; }

# kr_rt_find_client: set KR_CLIENT to the program that lists and stops containers. The next two functions need it.
kr_rt_find_client() { kr_cri_answers && KR_CLIENT=crictl; }
# kr_rt_running NAME: print the IDs of the running containers of that name in kube-system.
kr_rt_running() { kr_cri_running "$1"; }
# kr_rt_stop ID [SECONDS]: stop a container with TERM, and with KILL after that time, by default 30 s.
kr_rt_stop() { kr_cri_stop "$@"; }
# kr_rt_containers: print the IDs of all containers and sandboxes, running or not.
kr_rt_containers() { kr_cri_containers; }
# kr_rt_of_pods: print a line for each running container of a pod: its ID, and what else kr_rt_describe needs.
kr_rt_of_pods() { kr_cri_of_pods; }
# kr_rt_describe ID…: print the runtime's record of that container as one line of JSON. It has the pod's secrets.
kr_rt_describe() { kr_cri_describe "$1"; }
# kr_rt_sandbox UID: print a record of that pod's sandbox as JSON, with the pod's labels. It may have the pod's secrets.
kr_rt_sandbox() { kr_cri_sandbox "$1"; }
# kr_rt_endings ID…: print "ID EXIT_CODE TIME" for each of these stopped containers; in epoch seconds or RFC 3339.
kr_rt_endings() { kr_cri_endings "$@"; }
# kr_rt_exec SECONDS ID COMMAND…: run a command in a container, with the user and the variables of that container.
kr_rt_exec() { kr_cri_exec "$@"; }
# kr_rt_start IMAGE NAME: start a container of our own in the background, without a network.
kr_rt_start() { false; }
# kr_rt_runs NAME: succeed if our container is running.
kr_rt_runs() { false; }
# kr_rt_run IMAGE NAME PROGRAM ARGUMENT: run a container of our own to its end; pass on its output and exit code.
kr_rt_run() { false; }
# kr_rt_discard NAME: remove our container, if it exists.
kr_rt_discard() { :; }

# kr_rt_images: print the names of all images.
kr_rt_images() { kr_cri_images; }
# kr_rt_system_images, kr_rt_used_images: print the images of the containers in kube-system, or of all containers.
kr_rt_system_images() { false; }
kr_rt_used_images() { false; }
# kr_rt_has IMAGE: succeed if the image is on the node.
kr_rt_has() { kr_rt_images | grep -qxF -e "$1"; }
# kr_rt_id IMAGE: print the image's config digest, which covers all layers, however the image was obtained.
kr_rt_id() { false; }
# kr_rt_names IMAGE ID: print all names of the image.
kr_rt_names() { false; }
# kr_rt_export IMAGE FILE, kr_rt_import FILE: save or load an image. Call through kr_bulk, which limits the time.
kr_rt_export() { false; }
kr_rt_import() { false; }
# kr_rt_pull IMAGE: pull the image from its registry.
kr_rt_pull() { kr_cri_pull "$1"; }
# kr_rt_tag IMAGE NAME: give the image one more name.
kr_rt_tag() { false; }
# kr_rt_extract IMAGE DIRECTORY COMMAND: run COMMAND while DIRECTORY has the image's usr/local/bin and usr/bin.
kr_rt_extract() { false; }
# kr_rt_layers IMAGE ID: print "layer NUMBER DIRECTORY BLOB" for each layer, the newest first, and "record - - BLOB" for
# the image's manifests and configuration. The oldest layer has number 1. "-" stands for what is not known.
kr_rt_layers() { false; }
# kr_rt_reread IMAGE: let the runtime read the image's manifest and configuration again.
kr_rt_reread() { :; }
# kr_rt_users IMAGE ID: set KR_USERS to the containers that use the image and so keep its layers, KR_OWN_USERS to those
# created by Kubernetes or by us, and KR_BUSY_USERS to the running ones.
kr_rt_users() { false; }
# kr_rt_remove_users: remove and print the containers in KR_USERS that block the image's removal. Fail if none does.
kr_rt_remove_users() { false; }
# kr_rt_remove IMAGE ID: remove the image and its layers. Needs KR_USERS.
kr_rt_remove() { false; }
# kr_rt_keep IMAGE: protect the image from kubelet's garbage collection for good, if that needs no container.
kr_rt_keep() { :; }
# kr_rt_pin IMAGE: protect the image from garbage collection until kr_rt_unpin IMAGE, which removes only our pins.
kr_rt_pin() { false; }
kr_rt_unpin() { :; }
