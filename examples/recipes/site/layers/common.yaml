app: {workers: 1, log_level: debug}
packages: {curl: true, strace: true}
