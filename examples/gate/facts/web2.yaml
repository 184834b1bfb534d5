kernel: Linux
os: {family: RedHat}
osfamily: RedHat
