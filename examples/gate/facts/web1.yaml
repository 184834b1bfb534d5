kernel: Linux
os: {family: Debian}
osfamily: Debian
