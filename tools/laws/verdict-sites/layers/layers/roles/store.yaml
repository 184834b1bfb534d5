size: 20
