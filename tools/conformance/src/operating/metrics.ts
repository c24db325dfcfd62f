import { reasonForAbsence } from '@ottla/broker/jmx'
import { type Client, connect } from '@ottla/client'
import { BrokerProcess, freePorts, ottla, ottlaFile, runProgram, ToolError } from '@ottla/rig'
import { readLines } from './recorded-lines.ts'

interface Family {
  readonly domain: string
  readonly type: string
  readonly name: string | null
  readonly tags: readonly string[]
  readonly attributes: readonly { readonly name: string }[]
}

/** Checks through Jolokia that each metric in `metrics-broker.jsonl` is served or listed as absent. */
export async function checkMetrics(file: string): Promise<boolean> {
  const families = readLines<Family>(file)
  const [port, saslPort, metricsPort] = await freePorts(3)
  const settings = {
    'metrics.listen': `127.0.0.1:${metricsPort}`,
    listeners: `PLAINTEXT://127.0.0.1:${port},SASL_PLAINTEXT://127.0.0.1:${saslPort}`,
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  }
  const broker = await BrokerProcess.launch(ottla(), { settings, ports: [port!] })
  const counts = { served: 0, absent: 0, missing: 0 }
  // Keep a connection open, so that connection metrics exist.
  const client = await connect({ bootstrapServers: broker.bootstrap })
  try {
    await makeTraffic(broker.bootstrap)
    await useShareGroup(client)
    for (const family of families) {
      for (const [name, isServed] of await metricsOf(family, `http://127.0.0.1:${metricsPort}/jolokia`)) {
        const isListed = reasonForAbsence(family.type, name) !== undefined
        if (isServed) counts.served += 1
        else counts[isListed ? 'absent' : 'missing'] += 1
        if (!isServed && !isListed)
          process.stdout.write(`MISSING ${family.domain} ${family.type}/${name} [${family.tags}]\n`)
      }
    }
  } finally {
    await client.close()
    await broker.dispose()
  }
  process.stdout.write(`${counts.served} served, ${counts.absent} listed as absent, ${counts.missing} missing\n`)
  return counts.served > 0 && counts.missing === 0
}

/** Generates traffic, because some MBeans exist only after their first use. */
async function makeTraffic(bootstrap: string): Promise<void> {
  for (const command of ['quotas set --user-defaults producer_byte_rate=1GB', 'topics create t', 'produce t']) {
    const { code, stderr } = await runProgram(process.execPath, [ottlaFile(), ...command.split(' '), '-b', bootstrap], {
      input: 'record\n',
    })
    if (code !== 0) throw new ToolError(`ottla ${command}: ${stderr}`)
  }
}

/**
 * Opens a share consumer and leaves a record in flight, because share group metrics appear only with the first share
 * consumer.
 */
async function useShareGroup(client: Client): Promise<void> {
  const consumer = client.shareConsumer({ groupId: 'workers', topics: ['t'] })
  for (let polls = 0; polls < 2;) {
    await client.produce('t', [{ value: 'job' }])
    if ((await consumer.poll({ timeoutMs: 200 })).length > 0) polls++
  }
}

/**
 * Lists an MBean family's metrics and whether each is served. An MBean with a `name` is one metric and needs all its
 * attributes. Otherwise each attribute is a metric.
 */
async function metricsOf({ domain, type, name, tags, attributes }: Family, url: string): Promise<[string, boolean][]> {
  const properties = [`type=${type}`, ...(name === null ? [] : [`name=${name}`]), ...tags.map((tag) => `${tag}=*`)]
  // The `*` makes this a pattern query, so the response is keyed by object name.
  const response = await fetch(url, {
    method: 'POST',
    body: JSON.stringify({ type: 'read', mbean: `${domain}*:${properties.join()}` }),
  })
  const { value = {} } = (await response.json()) as { value?: Record<string, object> }
  const served = new Set(Object.values(value).flatMap((ofObject) => Object.keys(ofObject)))
  if (name !== null) return [[name, attributes.every((attribute) => served.has(attribute.name))]]
  return attributes.map((attribute) => [attribute.name, served.has(attribute.name)])
}
