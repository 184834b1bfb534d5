encrypted: Secret1sops
