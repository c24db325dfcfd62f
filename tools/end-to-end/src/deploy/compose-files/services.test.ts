// @module-tag end-to-end
import { expect, it } from 'vitest'
import { describeService } from './services.ts'

it.each([
  ['mkdir -p /kafka/connect/jars\n/docker-entrypoint.sh start\n', 'server'],
  ['curl -d @source.json connect:8083/connectors\n', 'step'],
])('takes the block of commands %j for a %s', (script, kind) => {
  expect(describeService('connect', { image: 'debezium/connect:2.5', command: ['bash', '-c', script] }).kind).toBe(kind)
})
