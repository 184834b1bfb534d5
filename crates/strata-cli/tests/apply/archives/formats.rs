//! Archives from GNU tar, xz, zstd, Info-ZIP and Python.

use strata_testing::has;

use super::{asset, release};
use crate::harness::Host;

fn host() -> Option<Host> {
    has(&["zip", "python3", "xz", "zstd"]).then(Host::bare_system)?
}

/// Runs a shell line in `/src` that writes `$A`, and declares the result.
fn pack(host: &Host, extension: &str, line: &str) {
    host.sh(&format!("rm -rf srv/t/* m/a.*; cd src; export A=../m/a.{extension}; {line}"));
    host.hcl(&asset(&format!("a.{extension}"), &[]));
}

#[test]
fn trees_arrive_as_they_were_packed() {
    let Some(host) = host() else { return };
    host.sh(r"mkdir src; cd src; long=$(printf %0150d 0); mkdir -p $long/$long empty
        seq 30000 > $long/$long/file; echo a > 'é b'; : > zero; truncate -s 20000 sparse
        chmod 750 zero empty; ln $long/$long/file hard; ln -s $long/$long/file soft; ln -s /nowhere far
        find . -exec touch -h -d @1700000000 {} +");
    for (extension, line) in [
        ("tar", "tar -cf $A --format gnu --sparse ."),
        ("tar", "tar -cf $A *; tar -rf $A zero empty"),
        ("tgz", "tar -czf $A --format pax --pax-option comment=global *"),
        ("tar.gz", "tar -c . | split -b 50000 --filter gzip > $A; truncate -s +999 $A"),
        ("tar.gz", "python3 -m tarfile -c $A *"),
        ("tar.xz", "tar -cJf $A ."),
        ("txz", "tar -c . | split -b 99999 --filter 'xz -C sha256 --x86 --lzma2=preset=0' > $A"),
        ("tar.zst", "tar --zstd -cf $A ."),
        // A skippable frame, then several frames.
        ("tzst", r"printf 'P*M\30\1\0\0\0x' > $A; tar -c . | split -b 99999 --filter zstd >> $A"),
        ("zip", "zip -qry $A ."),
        ("zip", "zip -qry -0 -fz $A ."),
    ] {
        pack(&host, extension, line);
        host.apply().exits(0);
        host.sh("diff -r --no-dereference src srv/t/opt");
        let links = if extension == "zip" { "" } else { "%n" };
        let list =
            |top| host.sh(&format!("find {top} -mindepth 1 -printf '%P %M %Ts {links}\n' | sort"));
        assert_eq!(list("srv/t/opt"), list("src"), "{line}");
    }
}

#[test]
fn a_streamed_zip_from_windows_gets_default_modes() {
    let Some(host) = host() else { return };
    host.write(
        "/src/pack.py",
        r"import sys, zipfile
with zipfile.ZipFile(sys.stdout.buffer, 'w') as archive:
    entry = zipfile.ZipInfo('a/b\\c')
    entry.create_system = 0
    archive.writestr(entry, 'text')",
    );
    pack(&host, "zip", "python3 pack.py | cat > $A");
    host.apply().exits(0);
    assert_eq!(host.stat("/srv/t/opt/a/b"), "0755 0:0");
    assert_eq!(host.stat("/srv/t/opt/a/b/c"), "0644 0:0");
}

#[test]
fn a_bad_archive_changes_nothing() {
    let Some(host) = host() else { return };
    release(&host, "content");
    host.sh("cd src; seq 999 > f; ln f hard; ln -s .. up; mkfifo pipe; truncate -s 65G huge");
    host.write(
        "/src/name.py",
        "import sys, tarfile
with tarfile.open(sys.argv[1], 'w:gz') as archive:
    archive.addfile(tarfile.TarInfo(sys.argv[2] * int(sys.argv[3])))",
    );
    for (extension, line, message) in [
        ("tar", "tar -cPf $A app ../src/f", "contains `..`"),
        ("tar", "tar -cPf $A /src/f", "is absolute"),
        ("zip", "zip -q $A ../src/f", "contains `..`"),
        ("tar", "tar -cf $A up up/src/f", "`up` is both a directory and"),
        ("tar", "tar -cPf $A --transform 's,^f,../f,RS' f hard", "contains `..`"),
        ("tar", "tar -cf $A f hard; tar --delete -f $A f", "hard link to no earlier file"),
        ("tar", "tar -cf $A pipe", "not a file, directory or link"),
        ("tar", "tar -cSf $A huge", "limit of 64 GiB"),
        ("tgz", "python3 name.py $A a 256", "a name in it is too long"),
        ("tgz", "python3 name.py $A a/ 2048", "a name in it is too long"),
        ("tgz", "python3 name.py $A a 17000000", "header or trailer exceeds 16 MiB"),
        ("tgz", "tar -cf t f; truncate -s 17M t; gzip < t > $A", "trailer exceeds 16 MiB"),
        ("tar", "tar -cSf $A --format pax huge", "sparse file"),
        ("tar", "tar -cf $A app; truncate -s 512 $A", "truncated"),
        ("tar", "tar -cf $A f; truncate -s 1024 $A", "truncated"),
        ("tgz", ": > $A", "truncated"),
        ("tgz", "cp f $A", "not a tar file"),
        ("tgz", "tar -czf $A app; truncate -s -4 $A", "end of file"),
        ("tgz", "tar -czf $A app; truncate -s -8 $A; truncate -s +8 $A", "checksum"),
        ("txz", "tar -cJf $A app; truncate -s -4 $A", "xz data is truncated or damaged"),
        ("txz", "tar -c app | xz --lzma2=preset=0,dict=192M > $A", "window exceeds 128 MiB"),
        ("tzst", "tar --zstd -cf $A app; truncate -s -9 $A", "Zstandard data is truncated"),
        ("tzst", "tar --zstd -cf $A app; truncate -s -4 $A; truncate -s +4 $A", "or damaged"),
        ("tzst", "tar -c app | zstd --zstd=wlog=28 > $A", "window exceeds 128 MiB"),
        ("zip", "zip -qr0 $A app; sed -i s/content/CONTENT/ $A", "checksum"),
        ("zip", "zip -qr $A app; truncate -s -30 $A", "not a zip file"),
        ("zip", "zip -q -P word $A f", "is encrypted"),
        ("zip", "zip -q -Z bzip2 $A f", "compression method"),
    ] {
        pack(&host, extension, line);
        host.apply().exits(1).says(message);
        assert!(host.snapshot("/srv/t").is_empty(), "{line}");
    }
}
