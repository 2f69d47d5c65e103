says: The same as kubespray-renewal on the layout of kubeasz.
like: kubespray-renewal
layout: kubeasz
