import { expect, it } from 'vitest'
import { kerberosMapping } from './kerberos-rules.ts'

const rules = [
  'RULE:[1:$1@$0](.*@PARTNER\\.ORG)s/@.*/-partner//L',
  'RULE:[2:$1.$2](app\\..*)s/\\./_/g',
  'RULE:[1:$1@$0](.*@RAW)',
  'DEFAULT',
]

it.each([
  ['ann@SHOP', 'ann'],
  ['kafka/broker.example@SHOP', 'kafka'],
  ['Bo@PARTNER.ORG', 'bo-partner'],
  ['app/a.example@OTHER', 'app_a_example'],
  ['ann@OTHER', undefined],
  ['ann@RAW', undefined],
  ['ann\\/x@SHOP', undefined],
  ['ann/a/b@SHOP', undefined],
])('maps %s to %s', (principal, user) => {
  expect(kerberosMapping(rules, () => 'SHOP')(principal)).toBe(user)
})

it.each(['default', 'RULE:[1:$2]', 'RULE:[1:$1](a', 'RULE:[1:$]'])('rejects the rule %s', (rule) => {
  expect(() => kerberosMapping([rule], () => 'SHOP')).toThrow('sasl.kerberos.principal.to.local.rules')
})
