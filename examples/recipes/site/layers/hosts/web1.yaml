packages: {htop: true}
