import { createHash } from 'node:crypto'
import { guidOf, guidToBase64 } from '@ottla/serdes/schemas'
import { expect, it } from 'vitest'
import { parseExtras } from './schema-extras.ts'

it('the GUID is the MD5 of the schema followed by its references', () => {
  const md5 = (bytes: string) => createHash('md5').update(bytes, 'latin1').digest('hex')
  expect(guidOf('"string"', []).replaceAll('-', '')).toBe(md5('"string"'))
  const reference = { name: 'a.User', subject: 'user', version: 258 }
  const guid = guidOf('"a.User"', [reference])
  expect(guid.replaceAll('-', '')).toBe(md5('"a.User"a.Useruser\0\0\x01\x02'))
  expect(guid).toMatch(/^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/)
  expect(Buffer.from(guidToBase64(guid), 'base64')).toHaveLength(16)
})

it('the GUID includes metadata and rules in canonical order', () => {
  const extras = parseExtras({
    metadata: { properties: { b: '2', a: '1' }, tags: { '**.id': ['PII'] } },
    ruleSet: { domainRules: [{ disabled: true, name: 'r' }] },
  })
  const bytes = '"int"\x01**.idPIIa1b2\x01r\x01'
  expect(guidOf('"int"', [], extras).replaceAll('-', '')).toBe(createHash('md5').update(bytes, 'latin1').digest('hex'))
})
