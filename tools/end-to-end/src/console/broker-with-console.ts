import { setTimeout as sleep } from 'node:timers/promises'
import { BrokerProcess, freePorts, ottla } from '@ottla/rig'

/** Launches a broker with the console and other companion services. */
export async function launchWithConsole(others: readonly string[] = [], settings: Record<string, string> = {}) {
  const names = [...others, 'console']
  const ports = await freePorts(names.length)
  const plain = ottla()
  const command: typeof plain.command = (place) => {
    const { file, args } = plain.command(place)
    return { file, args: [...args, ...names.map((name, index) => `--with=${name}=127.0.0.1:${ports[index]}`)] }
  }
  const all = { 'group.initial.rebalance.delay.ms': '0', 'offsets.topic.num.partitions': '2', ...settings }
  const broker = await BrokerProcess.launch({ ...plain, command }, { settings: all })
  const urlOf = (name: string) => `http://127.0.0.1:${ports[names.indexOf(name)]}`
  const ready = async () => {
    while (
      !(await fetch(urlOf('console')).then(
        ({ ok }) => ok,
        () => false,
      ))
    ) {
      if (!broker.isRunning) throw new Error(`the broker has exited:\n${broker.output}`)
      await sleep(100)
    }
  }
  await ready()
  return { broker, urlOf, ready }
}

export async function postJson<T>(url: string, body: object): Promise<T> {
  const response = await fetch(url, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  })
  if (!response.ok) throw new Error(`${url}: ${await response.text()}`)
  return (await response.json()) as T
}
