import { expect, it } from 'vitest'
import { ipAddress } from './ip-address.ts'

it.each([
  ['10.0.0.1', '10.0.0.1'],
  ['010.0.0.1', '10.0.0.1'],
  ['10.1', '10.0.0.1'],
  ['10.1.515', '10.1.2.3'],
  ['167772161', '10.0.0.1'],
  ['::1', '::1'],
  ['[::1]', '::1'],
  ['2001:DB8:0:0:0:0:0:0001', '2001:db8::1'],
  ['::ffff:10.0.0.1', '10.0.0.1'],
  ['fe80::1%eth0', 'fe80::1%eth0'],
])('normalizes %s', (text, address) => {
  expect(ipAddress(text)).toBe(address)
})

it.each([
  '',
  'localhost',
  'hello world',
  '10.0.0.256',
  '10.0.0.0/8',
  '10..1',
  '1.2.3.4.5',
  '4294967296',
  '-1',
  ':',
  '::1/64',
  '::g',
  '[10.0.0.1]',
  '1e3',
])('rejects "%s" as an address', (text) => {
  expect(ipAddress(text)).toBeUndefined()
})
