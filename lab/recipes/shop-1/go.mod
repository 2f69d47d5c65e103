module kuberevive.invalid/lab/shop

go 1.26
