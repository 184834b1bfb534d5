# The facts of a typical virtual machine. A host gets `any`, then those of its kernel, then those of its family.
# machine.rs adds the release and the legacy facts. Addresses are from the ranges for documentation.
any:
  aio_agent_version: 8.10.0
  clientnoop: false
  clientversion: 8.10.0
  facterversion: 4.10.0
  puppetversion: 8.10.0
  fips_enabled: false
  is_virtual: true
  virtual: kvm
  timezone: UTC
  path: /usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
  identity: {user: root, group: root, uid: 0, gid: 0, privileged: true}
  dmi:
    manufacturer: QEMU
    bios: {vendor: SeaBIOS, version: 1.16.3, release_date: 04/01/2014}
    board: {manufacturer: QEMU, product: Standard PC}
    chassis: {type: Other}
    product: {name: Standard PC, serial_number: SAMPLE, uuid: 00000000-0000-4000-8000-000000000000}
  memory:
    system: {total: 8.00 GiB, total_bytes: 8589934592, available: 6.00 GiB, available_bytes: 6442450944, used: 2.00 GiB, used_bytes: 2147483648, capacity: 25.00%}
    swap: {total: 1.00 GiB, total_bytes: 1073741824, available: 1.00 GiB, available_bytes: 1073741824, used: 0 bytes, used_bytes: 0, capacity: 0.00%}
  memorysize_mb: 8192.0
  memoryfree_mb: 6144.0
  swapsize_mb: 1024.0
  processors: {count: 4, physicalcount: 1, cores: 4, threads: 1, isa: x86_64, models: [Virtual CPU, Virtual CPU, Virtual CPU, Virtual CPU]}
  networking: &address
    ip: 192.0.2.10
    netmask: 255.255.255.0
    network: 192.0.2.0
    ip6: "2001:db8::10"
    netmask6: "ffff:ffff:ffff:ffff::"
    network6: "2001:db8::"
    scope6: global
    mac: "00:00:5e:00:53:0a"
    mtu: 1500
  ruby: {version: 3.2.5, platform: x86_64-linux, sitedir: /opt/puppetlabs/puppet/lib/ruby/site_ruby/3.2.0}
  system_uptime: {days: 10, hours: 240, seconds: 864000, uptime: 10 days}
  load_averages: {1m: 0.1, 5m: 0.1, 15m: 0.1}

# These replace the above in a site of Puppet 7.
puppet7:
  aio_agent_version: 7.34.0
  clientversion: 7.34.0
  puppetversion: 7.34.0

Linux:
  kernelrelease: 6.1.0
  kernelversion: 6.1.0
  kernelmajversion: "6.1"
  augeas: {version: 1.14.1}
  blockdevices: vda
  disks: {vda: {size: 50.00 GiB, size_bytes: 53687091200, type: ssd}}
  partitions: {/dev/vda1: {filesystem: ext4, mount: /, size: 50.00 GiB, size_bytes: 53687091200}}
  filesystems: ext4,vfat,xfs
  mountpoints:
    /: {device: /dev/vda1, filesystem: ext4, options: [rw], size: 50.00 GiB, size_bytes: 53687091200, available_bytes: 42949672960, used_bytes: 10737418240}
  networking:
    primary: eth0
    interfaces:
      eth0: &interface
        <<: *address
        bindings: [{address: 192.0.2.10, netmask: 255.255.255.0, network: 192.0.2.0}]
        bindings6: [{address: "2001:db8::10", netmask: "ffff:ffff:ffff:ffff::", network: "2001:db8::", scope6: global}]
      lo: &loopback
        ip: 127.0.0.1
        netmask: 255.0.0.0
        network: 127.0.0.0
        mtu: 65536
        bindings: [{address: 127.0.0.1, netmask: 255.0.0.0, network: 127.0.0.0}]

Debian:
  os: {architecture: amd64, hardware: x86_64, selinux: {enabled: false}}

RedHat:
  kernelrelease: 5.14.0
  kernelversion: 5.14.0
  kernelmajversion: "5.14"
  os:
    architecture: x86_64
    hardware: x86_64
    selinux: {enabled: true, enforced: true, current_mode: enforcing, config_mode: enforcing, config_policy: targeted, policy_version: "33"}

Suse:
  kernelrelease: 6.4.0-default
  kernelversion: 6.4.0
  kernelmajversion: "6.4"
  os: {architecture: x86_64, hardware: x86_64, selinux: {enabled: false}}

FreeBSD:
  kernelrelease: 14.0-RELEASE
  kernelversion: "14.0"
  kernelmajversion: "14"
  identity: {group: wheel}
  networking: {primary: vtnet0, interfaces: {vtnet0: *interface, lo0: *loopback}}
  os: {architecture: amd64, hardware: amd64}
  processors: {isa: amd64}
  ruby: {platform: amd64-freebsd14, sitedir: /usr/local/lib/ruby/site_ruby/3.2}

Darwin:
  is_virtual: false
  virtual: physical
  identity: {group: wheel}
  networking: {primary: en0, interfaces: {en0: *interface, lo0: *loopback}}
  os: {architecture: arm64, hardware: arm64, macosx: {product: macOS}}
  processors: {isa: arm}
  ruby: {platform: arm64-darwin}

windows:
  kernelrelease: 10.0.20348
  kernelversion: 10.0.20348
  kernelmajversion: "10.0"
  identity: {user: NT AUTHORITY\SYSTEM}
  networking: {primary: Ethernet, interfaces: {Ethernet: *interface}}
  os:
    architecture: x64
    hardware: x86_64
    windows: {system32: 'C:\Windows\system32', installation_type: Server, edition_id: ServerStandard}
  path: 'C:\Windows\system32;C:\Windows;C:\Windows\System32\WindowsPowerShell\v1.0'
  processors: {isa: x64}
  ruby: {platform: x64-mingw32, sitedir: "C:/Program Files/Puppet Labs/Puppet/puppet/lib/ruby/site_ruby/3.2.0"}
