import { expect, it } from 'vitest'
import { parseSettings, withoutSecrets, withSecretsOf } from './connector-settings.ts'

it.each([
  '\ufeff# a sink\r\nname = out\r\n\r\ntasks.max: 2\r\n',
  '\ufeff{"name":"out","tasks.max":2}',
  '{"name":"out","config":{"tasks.max":"2"}}',
])('reads %j', (text) => {
  expect(parseSettings(text)).toEqual({ name: 'out', 'tasks.max': '2' })
})

it('names what is wrong with settings', () => {
  expect(() => parseSettings('{"a":')).toThrow('not valid JSON')
  expect(() => parseSettings('{"topics":["a"]}')).toThrow('topics is not a string')
  expect(() => parseSettings('["a"]')).toThrow('not a JSON object')
})

it.each([
  ['snowflake.private.key.passphrase', 'p'],
  ['keyfile', '{"private_key":"p"}'],
  ['url', 'https://example.com/feed?token=p'],
  ['url', 'jdbc:oracle:thin:shop/p@db:1521/shop'],
  ['connection', 'AccountName=shop;AccountKey=p'],
])('hides %s=%s', (setting, value) => {
  expect(withoutSecrets({ [setting]: value })).toEqual({ [setting]: '(hidden)' })
})

it('handles a megabyte of colons', () => {
  const url = `://${':'.repeat(1_000_000)}`
  expect(withoutSecrets({ url }).url).toHaveLength(url.length)
})

it('preserves a hidden value through an edit, but never copies it to another setting', () => {
  const present = { 'db.password': 'p', url: 'postgres://u:p@db/shop', table: 'a' }
  const shown = withoutSecrets(present)
  expect(shown).toEqual({ 'db.password': '(hidden)', url: '(hidden)', table: 'a' })
  expect(withSecretsOf(present, { ...shown, table: 'b' })).toEqual({ ...present, table: 'b' })
  expect(() => withSecretsOf(present, { copy: '(hidden)' })).toThrow('copy needs its real value')
})
