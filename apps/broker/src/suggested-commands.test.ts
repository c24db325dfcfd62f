import type { BrokerConfig } from '@ottla/broker'
import { expect, it } from 'vitest'
import { suggestCommands } from './suggested-commands.ts'

it.each([
  ['SASL_SSL', 'kafka-1', 19092, 'describe -b kafka-1:19092 '],
  ['SASL_SSL', '', 0, 'describe -b 127.0.0.1:9092 '],
  ['PLAINTEXT', 'kafka-1', 19092, 'kcat -L -b 127.0.0.1:9092'],
])('suggests an address that works for %s, advertised as %s:%i', (securityProtocol, host, port, command) => {
  const bound = { name: 'CLIENTS', host: '', port: 9092, securityProtocol }
  const config = { listeners: [bound], advertisedListeners: [{ ...bound, host, port }] } as unknown as BrokerConfig
  expect(suggestCommands([bound], config)).toEqual([expect.stringContaining(command)])
})
