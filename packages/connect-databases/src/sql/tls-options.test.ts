import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { tlsModeOf, tlsOptions } from './tls-options.ts'

it.each(
  Object.entries({
    disable: 'DISABLED',
    prefer: 'allow preferred',
    require: 'REQUIRED trust',
    'verify-ca': 'VERIFY_CA',
    'verify-full': 'VERIFY_IDENTITY',
  }),
)('knows the mode %s also as %s', (mode, names) => {
  for (const name of [mode, ...names.split(' ')]) expect(tlsModeOf(name)).toBe(mode)
  const options = tlsOptions(tlsModeOf(mode), new Map())
  expect(options.rejectUnauthorized).toBe(mode.startsWith('verify'))
  expect('checkServerIdentity' in options).toBe(mode === 'verify-ca')
})

it.each([
  ['sslrootcert', 'ca'],
  ['serversslcert', 'ca'],
  ['sslcert', 'cert'],
  ['sslkey', 'key'],
])('reads the file of %s', (name, option) => {
  const read = (path: string) =>
    tlsOptions(
      'require',
      new Map([
        [name, path],
        ['sslpassword', 'p'],
      ]),
    )
  expect(read(import.meta.filename)).toEqual({
    rejectUnauthorized: false,
    passphrase: 'p',
    [option]: readFileSync(import.meta.filename),
  })
  expect(() => read(import.meta.dirname)).toThrow(`the file of ${name} cannot be read`)
})

it('rejects an unknown mode', () => {
  expect(() => tlsModeOf('yes')).toThrow('sslmode is yes')
})
