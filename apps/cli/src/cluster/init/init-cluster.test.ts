// @module-tag slow
import { execFileSync } from 'node:child_process'
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { loadBrokerConfig } from 'ottla-broker/broker-config'
import { expect, it, onTestFinished } from 'vitest'
import { runOttla } from '../../testing/run-ottla.ts'

const HOSTS = ['kafka-1.example.com', '192.0.2.2:9192', '[2001:db8::3]']

function setUp() {
  const folder = mkdtempSync(join(tmpdir(), 'ottla init é '))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const directory = join(folder, 'cluster')
  const list = () => readdirSync(directory, { recursive: true, encoding: 'utf8' }).map((name) => join(directory, name))
  return {
    folder,
    directory,
    list,
    readAll: () =>
      Object.fromEntries(
        list().flatMap((path) => (statSync(path).isFile() ? [[path, readFileSync(path, 'utf8')]] : [])),
      ),
    init: (...args: string[]) => runOttla('cluster', 'init', '-d', directory, ...args),
    openssl: (line: string) =>
      execFileSync('openssl', line.split(' '), { cwd: folder, encoding: 'utf8', stdio: 'pipe' }),
  }
}

it('writes private files that nodes accept, and adds a node and renews without losing a file', async () => {
  const { directory, init, list, readAll, openssl } = setUp()
  expect(await init(...HOSTS, '--layout', 'in-place', '--store', 's3://cold?region=eu-north-1')).toMatchObject({
    code: 0,
  })
  const { [join(directory, 'cluster.json')]: _, ...first } = readAll()
  expect((await init('kafka-4')).err).toContain('To add a node, list these and the new one')
  expect((await init(...HOSTS, '--store', 's3://other')).err).toContain('--store differs')
  expect((await init('kafka-4', ...HOSTS)).out).toMatch(/4 +kafka-4:9092 +created/)
  expect(readAll()).toMatchObject(first)
  expect(await init('--renew')).toMatchObject({ code: 0 })
  const renewed = readAll()
  expect(Object.keys(first).filter((path) => renewed[path] !== first[path])).toEqual(
    Array(3).fill(expect.stringMatching(/node\.pem$/)),
  )
  expect(Object.values(renewed)).toEqual(expect.arrayContaining(Object.values(first)))
  expect(list().filter((path) => statSync(path).mode & 0o077)).toEqual([])
  for (const [index, check] of [
    'hostname kafka-1.example.com',
    'ip 192.0.2.2',
    'ip 2001:db8::3',
    'hostname kafka-4',
  ].entries()) {
    const node = `node-${index + 1}`
    expect(openssl(`verify -x509_strict -verify_${check} -CAfile cluster/ca.pem cluster/${node}/node.pem`)).toContain(
      'OK',
    )
    const { parsed } = loadBrokerConfig({ file: join(directory, node, 'server.properties'), overrides: new Map() })
    expect([parsed.problems, parsed.warnings]).toEqual([[], []])
  }
})

it.each([
  ['systemd', 'add ReadWritePaths="/mnt/cold"', ['metrics.listen=127.0.0.1:9095']],
  ['container', 'mount the shared directory at /mnt/cold', ['port 9404']],
])(
  'says how a node in the %s layout reaches a shared directory, and where its metrics are',
  async (layout, step, metrics) => {
    const { directory, init } = setUp()
    expect((await init(...HOSTS, '--layout', layout, '--store', 'file:///mnt/cold')).err).toContain(step)
    const settings = readFileSync(join(directory, 'node-1/server.properties'), 'utf8')
    expect(settings.match(/metrics\.listen=.*|port 9404/g)).toEqual(metrics)
  },
)

it('signs with an intermediate authority of the user, and keeps no copy of its key', async () => {
  const { folder, init, readAll, openssl } = setUp()
  const request = 'req -x509 -nodes -days 90 -addext keyUsage=keyCertSign -newkey'
  for (const name of ['root', 'other'])
    openssl(`${request} ec -pkeyopt ec_paramgen_curve:P-384 -subj /CN=${name} -keyout ${name}.key -out ${name}.pem`)
  openssl(
    `${request} rsa:2048 -utf8 -subj /O=Café/CN=issuing -CA root.pem -CAkey root.key -keyout own.key -out own.pem`,
  )
  const read = (name: string) => readFileSync(join(folder, name), 'utf8')
  const flags = (name: string) => ['--ca-cert', join(folder, `${name}.pem`), '--ca-key', join(folder, `${name}.key`)]
  expect((await init(...HOSTS, ...flags('own'))).err).toContain('add the issuer of')
  writeFileSync(join(folder, 'own.pem'), `\uFEFF${read('root.pem')}${read('own.pem')}`.replaceAll('\n', '\r\n'))
  expect(await init(...HOSTS, ...flags('own'))).toMatchObject({ code: 0 })
  expect(
    openssl('verify -x509_strict -CAfile root.pem -untrusted cluster/node-1/node.pem cluster/node-1/node.pem'),
  ).toContain('OK')
  expect(Object.values(readAll())).not.toContain(read('own.key'))
  expect((await init('--renew')).err).toContain('has no ca.key')
  expect((await init('--renew', ...flags('other'))).err).toContain('does not trust this authority')
})

it.each([
  ['nameConstraints=permitted;DNS:example.com', 'c.example.org'],
  ['extendedKeyUsage=serverAuth', 'a.example.com'],
])('rejects an authority with %s, and writes nothing', async (extension, host) => {
  const { folder, directory, init, openssl } = setUp()
  openssl(`req -x509 -nodes -addext ${extension} -newkey rsa:2048 -subj /CN=own -keyout own.key -out own.pem`)
  const flags = ['--ca-cert', join(folder, 'own.pem'), '--ca-key', join(folder, 'own.key')]
  expect((await init('a.example.com', 'b.example.com', 'c.example.org', ...flags)).err).toContain(
    `may not sign for ${host}`,
  )
  expect(existsSync(directory)).toBe(false)
})

it('says how to convert an authority in DER', async () => {
  const { folder, init, openssl } = setUp()
  openssl('req -x509 -nodes -newkey rsa:2048 -subj /CN=own -keyout own.key -outform DER -out own.der')
  const { err } = await init(...HOSTS, '--ca-cert', join(folder, 'own.der'), '--ca-key', join(folder, 'own.key'))
  expect(err).toContain('openssl x509 -inform DER')
})

it('says where to get a missing store key that a new node needs', async () => {
  const { directory, init } = setUp()
  await init(...HOSTS, '--store', 's3://cold')
  rmSync(join(directory, 'store.pem'))
  expect((await init(...HOSTS, 'kafka-4')).err).toMatch(/store\.pem is missing.*from a node/)
})

it.each([
  ['a b', 'at least 3 hosts'],
  ['a,b,http://c', 'is not HOST[:PORT][/RACK]'],
  ['127.0.0.1:9092 127.0.0.1:9093 127.0.0.1:9094', 'overlap'],
  ['a b localhost', 'only one is a loopback address'],
  ['a/x b c', 'has a rack'],
  ['10.0.0.1/24 10.0.0.2/24 10.0.0.3/24', 'For a rack of that name, write 10.0.0.1:9092/24'],
  ['a a:9192 b', 'would share /etc/ottla'],
  ['a b c --store cold', 's3://cold'],
  ['a b c --store s3://key:secret@cold', 'credentials belong'],
  ['--renew', 'no cluster to renew'],
])('rejects %s, and writes nothing', async (line, message) => {
  const { init, directory } = setUp()
  expect((await init(...line.split(' '))).err).toContain(message)
  expect(existsSync(directory)).toBe(false)
})
