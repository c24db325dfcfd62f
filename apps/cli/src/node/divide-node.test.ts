import { parseBrokerConfig, singleNodeSettings } from '@ottla/broker'
import { describe, expect, it } from 'vitest'
import { divideNode, ShareError } from './divide-node.ts'

const GB = 1024 ** 3

function configOf(settings: Readonly<Record<string, string>> = {}) {
  const parsed = parseBrokerConfig(new Map([...singleNodeSettings, ['log.dirs', '/data']]), {
    overrides: new Map(Object.entries(settings)),
  })
  if (parsed.config === undefined) throw new Error(parsed.problems.join('; '))
  return parsed.config
}

const share = (settings: Readonly<Record<string, string>>, count = 3, memoryBytes = 16 * GB) =>
  divideNode({ config: configOf(settings), count, memoryBytes })

describe('divideNode', () => {
  it("keeps the first broker's settings, and gives the others their own ids, ports and directories", () => {
    const [first, second, third] = share({ 'log.dirs': '/a,/b/x' })
    expect(first).toMatchObject({ id: 1 })
    expect([...first!.overrides.keys()].filter((name) => !/size|bytes/.test(name))).toEqual([])
    expect(Object.fromEntries(second!.overrides)).toMatchObject({
      'process.roles': 'broker',
      'node.id': '1001',
      listeners: 'PLAINTEXT://127.0.0.1:9192',
      'log.dirs': '/a-1001,/b/x-1001',
      'controller.quorum.bootstrap.servers': '127.0.0.1:9093',
    })
    expect(third!.overrides.get('listeners')).toBe('PLAINTEXT://127.0.0.1:9292')
  })

  it('produces valid broker settings', () => {
    const advertised = {
      listeners: 'PLAINTEXT://:9092,CONTROLLER://:9093',
      'advertised.listeners': 'PLAINTEXT://kafka.example:443',
    }
    const [, second] = share(advertised)
    const config = configOf({ ...advertised, ...Object.fromEntries(second!.overrides) })
    expect(config.advertisedListeners).toMatchObject([{ host: 'kafka.example', port: 543 }])
    expect(config.controllerQuorumBootstrapServers).toEqual([{ host: '127.0.0.1', port: 9093 }])
  })

  it('keeps the controllers from the settings file', () => {
    const [, second] = share({ 'controller.quorum.voters': '1@a:9093,2@b:9093' })
    expect(second!.overrides.has('controller.quorum.bootstrap.servers')).toBe(false)
  })

  it('divides memory among the brokers', () => {
    const [only] = share({}, 1)
    const [first, second] = share({}, 4)
    expect(only!.heapMb).toBe(first!.heapMb * 4 + (only!.heapMb % 4))
    expect(second!.overrides.get('log.cleaner.dedupe.buffer.size')).toBe(String(134_217_728 / 4))
    expect(() => share({}, 8, GB)).toThrow('8 brokers do not fit into 1024 MB of memory: use --brokers 3')
  })

  it('rejects settings that cannot be divided, with the reason', () => {
    const rejected = (settings: Readonly<Record<string, string>>, text: string) =>
      expect(() => share(settings)).toThrow(new ShareError(text))
    const listeners = 'CONTROLLER://:9093,PLAINTEXT://:9092,OTHER://:9192'
    const map = { 'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,OTHER:PLAINTEXT' }
    rejected(
      { listeners, ...map },
      'OTHER of broker 1 and PLAINTEXT of broker 1001 would both have port 9192: brokers of a node are 100 ports apart',
    )
    rejected(
      { 'node.id': '1001' },
      'node.id=1001: a node with several brokers needs an id below 1000, because higher ids are used for its other brokers',
    )
    rejected(
      { listeners: 'PLAINTEXT://:65500,CONTROLLER://:9093' },
      'PLAINTEXT of broker 1001 would have port 65600: choose a lower one for the first broker',
    )
  })
})
