import { expect, it } from 'vitest'
import { settingsByOwner } from './settings-by-owner.ts'

it('assigns each setting to its component, and lists unknown names', () => {
  const sorted = settingsByOwner(
    Object.entries({
      'bootstrap.servers': 'a:1',
      'security.protocol': 'SSL',
      'ssl.truststore.type': 'PEM',
      'request.timeout.ms': '7',
      'linger.ms': '3',
      'group.id': 'shop',
      'key.serializer': 'org.x.StringSerializer',
      'sasl.mechanisms': 'PLAIN',
    }),
  )
  expect(sorted).toEqual({
    client: { 'bootstrap.servers': 'a:1', 'security.protocol': 'SSL', 'request.timeout.ms': '7' },
    producer: { 'linger.ms': '3', 'request.timeout.ms': '7' },
    consumer: { 'group.id': 'shop' },
    shareConsumer: { 'group.id': 'shop' },
    unknown: [{ name: 'sasl.mechanisms', nearest: 'sasl.mechanism' }],
  })
})
