import { expect, it } from 'vitest'
import { type AuditFacts, parseAuditRules } from './audit-rules.ts'

const read: AuditFacts = {
  event: 'authorization',
  outcome: 'allowed',
  principal: 'User:CN=a b,O=c;d',
  clientHost: '10.0.0.1',
  listener: 'MAIN',
  operation: 'READ',
  resourceName: 'pay.cards',
}

it.each([
  ['record', true],
  ['record operation=read,write resourceName=pay.*', true],
  ['record operation=read resourceName=pay', false],
  ['record api=*', false],
  ['skip principal="User:CN=a b,O=c;d"; record', false],
  [' skip outcome=denied ;\n record clientHost=10.0.*; ', true],
])('applies %s', (text, isRecorded) => {
  expect(parseAuditRules(text)!(read)).toBe(isRecorded)
})

it.each(['', 'log', 'record user=a', 'record outcome=refused', 'record principal=', 'record principal="a'])(
  'rejects "%s"',
  (text) => expect(parseAuditRules(text)).toBeUndefined(),
)
