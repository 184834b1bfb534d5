db: {phrase: Secret1sops}
