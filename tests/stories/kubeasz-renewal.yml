says: The same as kubespray-renewal on the layout of kubeasz.
like: kubespray-renewal
profile: v1.34
layout: kubeasz
