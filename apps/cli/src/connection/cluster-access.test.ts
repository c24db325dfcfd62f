import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { explain } from '../errors/report.ts'
import { program } from '../program/all-commands.ts'

let disk: DiskBroker
let folder: string
beforeAll(async () => {
  disk = await startDiskBroker()
  folder = mkdtempSync(join(tmpdir(), 'ottla-access-'))
})
afterAll(async () => {
  rmSync(folder, { recursive: true })
  await disk.stop()
})

/** Runs `topics list` with these settings as `--command-config`, and returns its output or error. */
async function listWith(settings: string, ...args: string[]): Promise<string> {
  const file = join(folder, 'client.properties')
  writeFileSync(file, settings)
  const said: string[] = []
  const listen = (text: unknown) => said.push(String(text)) > 0
  const out = vi.spyOn(process.stdout, 'write').mockImplementation(listen)
  const err = vi.spyOn(process.stderr, 'write').mockImplementation(listen)
  try {
    await program().parseAsync(['topics', 'list', '--command-config', file, ...args], { from: 'user' })
    return said.join('')
  } catch (error) {
    const { code, text } = explain(error)
    return `${said.join('')}${code}: ${text}`
  } finally {
    out.mockRestore()
    err.mockRestore()
  }
}

it('takes the brokers from the file, unless the command names others', async () => {
  const columns = expect.stringContaining('REPLICATION FACTOR')
  expect(await listWith(`bootstrap.servers=${disk.bootstrap}\n`)).toEqual(columns)
  expect(await listWith('bootstrap.servers=127.0.0.1:1\n', '-b', disk.bootstrap)).toEqual(columns)
})

it('warns about unknown settings and continues', async () => {
  const said = await listWith(`bootstrap.servers=${disk.bootstrap}\nsasl.mechanisms=PLAIN\nlinger.ms=3\n`)
  expect(said).toContain('client.properties: sasl.mechanisms is not a setting; did you mean sasl.mechanism?\n')
  expect(said).not.toContain('linger.ms')
})

it('reports which setting prevents the connection', async () => {
  const login = 'sasl.mechanism=PLAIN\nsasl.jaas.config=a.B required username="a" password="b";\n'
  const said = await listWith(`security.protocol=SASL_PLAINTEXT\n${login}`, '-b', disk.bootstrap)
  expect(said).toMatch(
    /^1: ILLEGAL_SASL_STATE: .* does not use SASL: set security.protocol=PLAINTEXT.*--command-config/,
  )
  expect(await listWith('security.protocol=TLS\n')).toMatch(/^1: security.protocol="TLS": expected one of PLAINTEXT/)
  expect(await listWith('', '--command-config', join(folder, 'none'))).toMatch(/^2: .*none cannot be read/)
})

it('accepts a file that also has schema registry settings', async () => {
  const registry = 'schema.registry.url=http://127.0.0.1:8081\nbasic.auth.user.info=a:b\n'
  expect(await listWith(`bootstrap.servers=${disk.bootstrap}\n${registry}`)).not.toContain('is not a setting')
})
