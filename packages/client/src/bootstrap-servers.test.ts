import { describe, expect, it } from 'vitest'
import { parseBootstrapServers } from './bootstrap-servers.ts'

describe('parseBootstrapServers', () => {
  it('parses arrays, comma-separated strings and bracketed IPv6 addresses', () => {
    expect(parseBootstrapServers('a:1, b.c:65535')).toEqual([
      { host: 'a', port: 1 },
      { host: 'b.c', port: 65_535 },
    ])
    expect(parseBootstrapServers(['[::1]:9092'])).toEqual([{ host: '::1', port: 9092 }])
  })

  it('ignores a listener name before an address', () => {
    expect(parseBootstrapServers('PLAINTEXT://a:1,SASL_SSL://[::1]:2')).toEqual([
      { host: 'a', port: 1 },
      { host: '::1', port: 2 },
    ])
  })

  it.each(['http://host:8080', '', 'host', 'host:', ':9092', 'host:0', 'host:65536', '::1:9092', 'host:9092x'])(
    'rejects %j',
    (text) => {
      expect(() => parseBootstrapServers(text)).toThrow(RangeError)
    },
  )

  it('names the option if it is missing', () => {
    expect(() => parseBootstrapServers(undefined as unknown as string)).toThrow('bootstrapServers is missing')
  })
})
