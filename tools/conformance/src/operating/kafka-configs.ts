import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { BrokerProcess, freePorts, ottla, ottlaFile, runProgram, ToolError } from '@ottla/rig'
import { readLines, Tally, type ToolRun } from './recorded-lines.ts'

/** CLI commands that recreate the recording's `configs` setup. */
const SETUP = [
  ...['orders', 'empty', 'events'].map((topic) => `topics create ${topic}`),
  'configs set --topic events retention.ms=-1 max.message.bytes=2000000',
  'quotas set --user anna producer_byte_rate=1000000 consumer_byte_rate=2000000',
  'quotas set --user-defaults request_percentage=50',
  'quotas set --client web producer_byte_rate=500000',
  'quotas set --user anna --client web consumer_byte_rate=300000',
  'quotas set --ip 127.0.0.9 connection_creation_rate=10',
  'kafka-configs --alter --user anna --add-config SCRAM-SHA-256=[password=tea-time]',
  'configs set --group alerts consumer.session.timeout.ms=50000',
  'configs set --client-metrics basic metrics=org.apache.kafka.producer. interval.ms=60000 match=client_id=web.*',
]

const KNOWN: readonly (readonly [RegExp, string])[] = [
  [/--describe .*broker-logger/, 'Ottla has fewer loggers'],
  [/(--broker 1|--topic events) --all/, 'Ottla has further settings'],
  [/^--help$/, 'help goes to standard output'],
]

/** Runs the recorded command lines of kafka-configs, and compares exit code and standard output. */
export async function replayKafkaConfigs(file: string): Promise<boolean> {
  const runs = readLines<ToolRun>(file).filter(({ tool, setup }) => tool === 'kafka-configs' && setup === 'configs')
  const ports = await freePorts(3)
  const [bootstrap, controller, unused] = ports.map((port) => `127.0.0.1:${port}`) as [string, string, string]
  const places = new Map(Object.entries({ '<bootstrap>': bootstrap, '<controller>': controller, '<nobody>': unused }))
  const broker = await BrokerProcess.launch(ottla(), {
    ports,
    settings: { listeners: `PLAINTEXT://${bootstrap},CONTROLLER://${controller}` },
  })
  const run = (args: readonly string[]) => runProgram(process.execPath, [ottlaFile(), ...args], { cwd: broker.folder })
  const tally = new Tally()
  try {
    for (const command of SETUP) {
      const { code, stderr } = await run([...command.split(' '), '-b', bootstrap])
      if (code !== 0) throw new ToolError(`ottla ${command}: ${stderr}`)
    }
    for (const { name, args, files = {}, stdout, exit } of runs) {
      for (const [path, text] of Object.entries(files)) writeFileSync(join(broker.folder, path), text)
      const seen = await run(['kafka-configs', ...args.map((word) => places.get(word) ?? word)])
      const holds = seen.code === exit && comparable(String(seen.stdout)) === comparable(stdout)
      const known = seen.code === exit ? KNOWN.find(([pattern]) => pattern.test(args.join(' ')))?.[1] : undefined
      tally.add(
        name,
        holds
          ? undefined
          : JSON.stringify({ code: seen.code, printed: `${seen.stdout}${seen.stderr}`, recorded: stdout }),
        known,
      )
    }
  } finally {
    await broker.dispose()
  }
  return tally.finish()
}

/** Masks the version. Sorts quota output, because Kafka prints quotas in hash table order. */
function comparable(text: string): string {
  if (!text.startsWith('Quota')) return text.replace(/^4\.\d+\.\d+$/m, '<version>')
  return text
    .split('\n')
    .map((line) =>
      line
        .split(/ are |, /)
        .sort()
        .join(),
    )
    .sort()
    .join('\n')
}
