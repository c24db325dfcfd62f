import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import type { SettingsOrigin } from '../settings/config-providers.ts'
import { temporaryDirectory } from '../testing/temporary-directory.ts'
import { nodeConfigProviders } from './config-providers.ts'

const root = temporaryDirectory(afterAll)
const open = {
  'config.providers': 'file, dir,env',
  'config.providers.file.class': 'org.apache.kafka.common.config.provider.FileConfigProvider',
  'config.providers.dir.class': 'org.apache.kafka.common.config.provider.DirectoryConfigProvider',
  'config.providers.env.class': 'EnvVarConfigProvider',
}
const limited = {
  ...open,
  'config.providers.file.param.allowed.paths': `${root}/secrets`,
  'config.providers.dir.param.allowed.paths': `${root}/secrets/`,
  'config.providers.env.param.allowlist.pattern': 'SHOP_.*',
}

beforeAll(() => {
  for (const folder of ['secrets', 'secrets-2']) mkdirSync(`${root}/${folder}`)
  writeFileSync(`${root}/secrets/db`, '\ufeffpassword=grüße$&\r\n', 'utf16le')
  writeFileSync(`${root}/secrets/token`, `\${env:SHOP_USER}`)
  writeFileSync(`${root}/secrets-2/db`, 'password=private')
  symlinkSync(`${root}/secrets-2/db`, `${root}/secrets/link`)
  vi.stubEnv('SHOP_USER', 'ann')
})
afterAll(() => {
  vi.unstubAllEnvs()
})

function resolved(settings: object, text: string, origin: SettingsOrigin = 'network') {
  return nodeConfigProviders(Object.entries(settings))
    .resolve([['url', text]], origin)
    .texts.get('url')
}

it('replaces references once, and leaves text that names no provider', () => {
  const text = `\${env:SHOP_USER}:\${file:${root}/secrets/db:password} \${dir:${root}/secrets:token} \${topic} \${a:b}`
  expect(resolved(limited, text)).toBe(`ann:grüße$& \${env:SHOP_USER} \${topic} \${a:b}`)
})

it.each([
  ['file:ROOT/secrets-2/db:password', 'does not allow the path'],
  ['file:ROOT/secrets-2/missing:password', 'does not allow the path'],
  ['file:ROOT/secrets/../secrets-2/db:password', 'does not allow the path'],
  ['dir:ROOT/secrets:link', 'does not allow the path'],
  ['dir:ROOT/secrets:../secrets-2/db', 'not a valid file name'],
  ['env:OTHER_SHOP_USER', 'does not allow the variable'],
  ['env:SHOP_MISSING', 'is not set'],
  ['file:ROOT/secrets/db:user', 'no such key'],
  ['file:ROOT/secrets:user', 'not a regular file'],
])('rejects %s', (reference, problem) => {
  expect(() => resolved(limited, `\${${reference.replace('ROOT', root)}}`)).toThrow(problem)
})

it('resolves settings from the network only under an allow-list (CVE-2024-31141)', () => {
  const text = `\${file:${root}/secrets-2/db:password}`
  expect(resolved(open, text, 'operator')).toBe('private')
  expect(() => resolved(open, text)).toThrow('only if config.providers.file.param.allowed.paths is set')
})

it('rejects an unknown provider class and names it', () => {
  const settings = { ...open, 'config.providers.env.class': 'org.example.Vault' }
  expect(() => resolved(settings, '')).toThrow('config.providers.env.class: org.example.Vault is not built in')
})
