#!/usr/bin/env python3
"""Measures `strata serve` on a generated site of 5,000 keys, and 10,000 hosts with 60 KB of facts each.

    benches/serve.py [--users 50] [--seconds 60] [--every N]

It times the start, the page of every key and file, and how fast a change shows. Then users request pages without a
pause, while a file changes every 5 seconds. Any error fails the run; a missed target is only marked.
Needs Linux, Git and Python 3.9. Builds the optimized binary, unless STRATA_PROGRAM names one.
"""
import argparse
import contextlib
import http.client
import itertools
import json
import os
import random
import re
import statistics
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from urllib.parse import quote, urlsplit

PROJECT = Path(__file__).resolve().parent.parent

# The generated values depend on few facts. These differ for every host, which is the worst case.
PER_HOST = """\
benchmark::name: "%{trusted.certname}"
benchmark::service:
  url: "https://%{lookup('benchmark::name')}/%{facts.role}"
  labels: {host: "%{trusted.hostname}", stage: "%{facts.stage}", team: platform}
  packages: "%{alias('profile::base::packages')}"
"""


class Client:
    """One browser, with one connection."""

    def __init__(self, port):
        self.connection = http.client.HTTPConnection('127.0.0.1', port, timeout=30)

    def get(self, target):
        """Returns the body, and the server's time in milliseconds, which includes waiting for a turn."""
        self.connection.request('GET', target)
        response = self.connection.getresponse()
        body = response.read()
        # 202 is a page that says that `lint` or a comparison is still running.
        if response.status not in (200, 202):
            raise RuntimeError(f'{target}: status {response.status}')
        return body, float(response.headers['Server-Timing'].split('dur=')[1])

    def api(self, target):
        return json.loads(self.get(f'/api{target}')[0])

    def names(self, kind, field):
        pages = (self.api(f'/{kind}?limit=1000&page={page}')[kind] for page in itertools.count(1))
        return [quote(item[field]) for page in itertools.takewhile(bool, pages) for item in page]


@contextlib.contextmanager
def server(strata, site):
    command = [strata, 'serve', '--quiet', '--listen', '127.0.0.1:0']
    environment = {**os.environ, 'XDG_CACHE_HOME': str(site.parent)}
    with subprocess.Popen(command, cwd=site, env=environment, stdout=subprocess.PIPE, text=True) as process:
        try:
            yield process.pid, urlsplit(process.stdout.readline()).port
        finally:
            process.terminate()


def row(name, value, unit, target=None, more=''):
    verdict = '' if target is None else f"{'under' if value < target else 'MISSES'} {target}"
    print(f'{name:<44}{value:>8.1f} {unit:<4}{verdict:<13}{more}'.rstrip(), flush=True)


def milliseconds(action):
    start = time.perf_counter()
    action()
    return (time.perf_counter() - start) * 1000


def start_time(strata, site):
    start = time.perf_counter()
    with server(strata, site) as (_, port):
        Client(port).get('/')
        return (time.perf_counter() - start) * 1000


def pages(client, pick):
    """Returns the addresses of each kind of page."""
    hosts, keys, files = client.names('hosts', 'name'), client.names('keys', 'key'), client.names('files', 'path')
    some = pick.sample(hosts, 200)
    conditions = ['facts.role == "web"', 'facts.os?.family == "Debian" and facts.stage != "prod"']
    return {
        'hosts': [f'/hosts?page={page}' for page in range(1, 101)] + [f'/hosts?q={host[:4]}' for host in some],
        'hosts by a condition': [f'/hosts?where={quote(condition)}' for condition in conditions] * 20,
        'a host': [f'/hosts/{host}' for host in some],
        'a key of a host': [f'/hosts/{pick.choice(hosts)}/keys/{key}' for key in keys],
        'a key over all hosts': [f'/keys/{key}' for key in keys],
        'a file': [f'/files/{path}' for path in files],
        'lists of keys and files': [f'/{kind}?page={page}' for kind in ('keys', 'files') for page in range(1, 11)],
        'two hosts': [f'/compare/hosts?a={host}&b={pick.choice(hosts)}' for host in some],
        'two revisions': ['/compare/revisions'] * 20,
        'findings': [f'/findings?page={page}' for page in range(1, 7)],
        'search': [f'/search?q={host[:5]}+{pick.choice(keys)[-4:].lstrip("%")}' for host in some],
    }


def change(site, number):
    """Sets a key that every host gets."""
    path = site / 'data/common.yaml'
    text = re.sub(r'\nbenchmark::round: \d+\n', '\n', path.read_text())
    path.with_suffix('.tmp').write_text(f'{text.rstrip()}\nbenchmark::round: {number}\n')
    path.with_suffix('.tmp').replace(path)


def until(client, is_there):
    """Follows the site as an open page does."""
    version = 0
    while True:
        version = client.api(f'/site?after={version}')['version']
        if is_there():
            return


def follow_times(client, site):
    def data(number):
        change(site, number)
        until(client, lambda: any(it.get('value') == number for it in client.api('/keys/benchmark::round')['values']))

    def facts(number):
        (site / f'facts/benchmark{number}.json').write_text('{}')
        until(client, lambda: client.api(f'/hosts?q=benchmark{number}')['total'])

    for name, edit in ('data', data), ('facts', facts):
        times = [time.sleep(1) or milliseconds(lambda: edit(number)) for number in range(1, 6)]
        row(f'a change of {name} shows, slowest of 5', max(times), 'ms', 1000)


def load(port, site, addresses, users, seconds):
    end = time.monotonic() + seconds

    def user(seed):
        client, pick, times = Client(port), random.Random(seed), []
        while time.monotonic() < end:
            times.append(client.get(pick.choice(pick.choice(addresses)))[1])
        return times

    with ThreadPoolExecutor(users) as pool:
        results = pool.map(user, range(users))
        for number in range(seconds // 5):
            change(site, 10 + number)
            time.sleep(5)
        times = sorted(itertools.chain(*results))
    row(f'{users} users, no error: pages per second', len(times) / seconds, '')
    row('  server time with waiting, median', statistics.median(times), 'ms', more=f'99%: {times[len(times) * 99 // 100]:.0f} ms')


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument('--users', type=int, default=50)
    parser.add_argument('--seconds', type=int, default=60)
    parser.add_argument('--every', type=int, default=1, metavar='N', help='time only every Nth page')
    options = parser.parse_args()
    if 'STRATA_PROGRAM' not in os.environ:
        subprocess.run(['cargo', 'build', '--profile', 'dist', '--quiet', '-p', 'strata-cli'], cwd=PROJECT, check=True)
    target = PROJECT / os.environ.get('CARGO_TARGET_DIR', 'target')
    strata = Path(os.environ.get('STRATA_PROGRAM', target / 'dist/strata')).resolve()

    with tempfile.TemporaryDirectory() as work:
        size = '--hosts 10000 --keys 5000 --modules 60 --levels 12 --plant 20'.split()
        subprocess.run([sys.executable, PROJECT / 'tools/generated-sites/gen_site.py', work, *size], check=True)
        site = Path(work) / 'site'
        subprocess.run([sys.executable, PROJECT / 'benches/generators/real_facts.py', site / 'facts'], check=True)
        (site / '.gitignore').write_text('/facts\n')
        for words in 'init -q', 'add -A', 'commit -qm Site':
            settings = '-c user.name=T -c user.email=t@example.com -c gc.auto=0'
            subprocess.run(['git', *settings.split(), *words.split()], cwd=site, check=True)
        (site / 'data/topics/per-host.yaml').write_text(PER_HOST)
        change(site, 0)

        times = [start_time(strata, site) for _ in range(5)]
        row('from the start to the first page, median', statistics.median(times), 'ms', 1000, f'slowest of 5: {max(times):.0f} ms')
        with server(strata, site) as (pid, port):
            client = Client(port)
            row('then the first result of lint', milliseconds(lambda: client.api('/findings')), 'ms')
            row('the first comparison of revisions', milliseconds(lambda: client.api('/compare/revisions')), 'ms')
            kinds = pages(client, random.Random(1))
            for name, addresses in kinds.items():
                times = [client.get(address)[1] for address in addresses[::options.every]]
                row(f'{name}, slowest of {len(times)}', max(times), 'ms', 100, f'median: {statistics.median(times):.1f} ms')
            follow_times(client, site)
            load(port, site, list(kinds.values()), options.users, options.seconds)
            peak = re.search(r'VmHWM:\s*(\d+)', Path(f'/proc/{pid}/status').read_text())
            row('peak memory', int(peak[1]) * 1024 / 1e6, 'MB', 300)


if __name__ == '__main__':
    main()
