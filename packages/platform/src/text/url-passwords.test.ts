import { expect, it } from 'vitest'
import { createLogger } from '../node/logger.ts'
import { maskUrlPasswords } from './url-passwords.ts'

it.each([
  ['http://broker:opensesame@registry:8081', 'http://broker:[redacted]@registry:8081'],
  ['http://a:8081,https://u:p@b/x,http://v:q@c', 'http://a:8081,https://u:[redacted]@b/x,http://v:[redacted]@c'],
  [
    'cannot reach htp://me@shop.example:p@ss/w:rd,1@[::1]:8081 now',
    'cannot reach htp://me@shop.example:[redacted]@[::1]:8081 now',
  ],
  ['"ann:p@ss@registry:8081" is not valid', '"ann:[redacted]@registry:8081" is not valid'],
  ['--url=ann:secret@a:8081,bob:secret@b:8081', '--url=ann:[redacted]@a:8081,bob:[redacted]@b:8081'],
  ['https://shop:open sesame@registry', 'https://shop:[redacted]@registry'],
  ['redis://:123456@cache', 'redis://:[redacted]@cache'],
  [
    'https://id.example/token?tenant=7&client_secret=abc&x=1',
    'https://id.example/token?tenant=7&client_secret=[redacted]&x=1',
  ],
  [
    'jdbc:sqlserver://db:1433;user=shop;Password=abc;ssl=true',
    'jdbc:sqlserver://db:1433;user=shop;Password=[redacted];ssl=true',
  ],
])('masks %s', (text, masked) => {
  expect(maskUrlPasswords(text)).toBe(masked)
})

it.each([
  'http://registry:8081/subjects/a@b/versions',
  'PLAINTEXT://kafka-1:9092,CONTROLLER://[::1]:9093',
  'ssh://git@host/repository',
  'http://registry:8081 rejects ops@shop.example',
  'User:ann@EXAMPLE.COM',
  'kafka-1:9093,2@kafka-2:9093',
  '1@kafka-1:9093,2@kafka-2:9093',
])('leaves %s unchanged', (text) => {
  expect(maskUrlPasswords(text)).toBe(text)
})

it('handles a megabyte of separators', () => {
  for (const piece of [':', '://a:', '?&', ' a:@']) {
    const text = `://${piece.repeat(300_000)}`
    expect(maskUrlPasswords(text)).toHaveLength(text.length)
  }
})

it('masks the fields and errors of a log line, which stays valid JSON', () => {
  const lines: string[] = []
  const url = 'https://shop:open"se\\same@id.example/keys?token=ses"ame'
  createLogger({ destination: { write: (line) => lines.push(line) } }).warn(
    { url, error: new Error(url), to: 'a@b' },
    'failed',
  )
  expect(lines[0]).not.toMatch(/open\b|ame"/)
  expect(JSON.parse(lines[0]!)).toMatchObject({
    url: 'https://shop:[redacted]@id.example/keys?token=[redacted]',
    to: 'a@b',
  })
})
