import { expect, it } from 'vitest'
import { loadBrokerConfig } from './broker-config.ts'

const parse = (overrides: object) =>
  loadBrokerConfig({ file: undefined, overrides: new Map(Object.entries(overrides)) }).parsed

it.each([
  [{ listeners: 'PLAINTEXT://:9092,SSL://:9094' }, ['PLAINTEXT', 'SSL', 'CONTROLLER']],
  [{ listeners: 'SSL://:9094' }, ['SSL', 'CONTROLLER']],
  [{ listeners: 'IN://:9092', 'listener.security.protocol.map': 'IN:PLAINTEXT' }, ['IN', 'CONTROLLER']],
  [{ listeners: 'PLAINTEXT://:9092,controller://:9095' }, ['PLAINTEXT', 'CONTROLLER']],
  [{ 'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT' }, ['PLAINTEXT', 'CONTROLLER']],
  [{ 'controller.listener.names': 'QUORUM' }, ['PLAINTEXT', 'QUORUM']],
  [{ 'process.roles': 'controller' }, ['CONTROLLER']],
  [{ 'process.roles': 'broker', 'controller.quorum.voters': '2@a:9093' }, ['PLAINTEXT']],
  [{ 'broker.id': '5' }, ['PLAINTEXT', 'CONTROLLER']],
])('adapts the defaults of a start without a file to %j', (overrides, names) => {
  const { problems, config } = parse(overrides)
  expect(problems).toEqual([])
  expect(config!.listeners.map(({ name }) => name)).toEqual(names)
})

it('does not default the controller listener to PLAINTEXT when another listener is secured', () => {
  expect(parse({ listeners: 'SSL://:9094,CONTROLLER://:9095' }).problems.join()).toContain('the protocol of CONTROLLER')
})
