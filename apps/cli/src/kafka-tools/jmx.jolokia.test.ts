import { parseBrokerConfig, singleNodeSettings } from '@ottla/broker'
import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import type { MetricRegistry } from '@ottla/platform'
import { BrokerMonitoring } from 'ottla-broker/broker-monitoring'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { captured } from '../testing/run-ottla.ts'
import { runTool } from './tool-list.ts'

let disk: DiskBroker
let monitoring: BrokerMonitoring
beforeAll(async () => {
  disk = await startDiskBroker()
  const { config } = parseBrokerConfig(new Map([...singleNodeSettings, ['metrics.listen', '127.0.0.1:0']]))
  monitoring = new BrokerMonitoring(config!, disk.platform, disk.platform.metrics as MetricRegistry)
  await monitoring.listen()
})
afterAll(() => Promise.all([monitoring.stop(), disk.stop()]))

it('is read by kafka-jmx through a JMX service URL or an HTTP URL', async () => {
  const { port } = monitoring.listeners[0]!
  const jmx = (url: string, line: string) =>
    captured(() => runTool(['kafka-jmx', '--jmx-url', url, ...line.split(' ')]))
  const name = 'kafka.controller:type=KafkaController,name=ActiveBrokerCount'
  const byPattern = await jmx(
    `service:jmx:rmi:///jndi/rmi://127.0.0.1:${port}/jmxrmi`,
    '--object-name kafka.controller:name=ActiveBroker*,* --one-time',
  )
  expect(byPattern.out.replace(/\d{13}/, 'NOW')).toBe(`"time","${name}:Value"\nNOW,1\n`)
  const url = `http://127.0.0.1:${port}/jolokia`
  const named = await jmx(url, `--object-name ${name} --reporting-interval -1 --report-format tsv --date-format 'now'`)
  expect(named.out).toBe(`time\tnow\n${name}:Value\t1\n`)
  expect(await jmx(url, '--object-name a:b=c --one-time')).toMatchObject({ code: 1, out: '' })
  expect((await jmx(`${url}s`, '--one-time')).err).toContain('did not return a Jolokia response')
})
