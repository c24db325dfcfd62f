import { describeClusterApi } from '@ottla/protocol/messages'
import { BrokerProcess, type ClusterNodeOptions, freePorts, kafkaNode, ottlaNode } from '@ottla/rig'
import { Pipeline } from '../load/pipeline.ts'

export interface BenchClusterOptions {
  /** The Apache Kafka version, or undefined for Ottla. */
  readonly kafkaVersion: string | undefined
  readonly controllerCount: number
  readonly brokerCount: number
  readonly settings: Readonly<Record<string, string>>
}

export const CLUSTER_ID = 'YmVuY2gtb2YtYS1xdW9ydW'
export const FIRST_BROKER_ID = 101
/** The timeout is generous because several nodes start at once on a possibly busy machine. */
const READY_WITHIN_MS = 300_000
/** The DescribeCluster endpoint type for controllers (KIP-919). */
const CONTROLLERS = 2

/** A cluster of Ottla or Kafka controllers and brokers, each in its own process. */
export class BenchCluster {
  readonly name: string
  readonly controllers = new Map<number, BrokerProcess>()
  readonly brokers: BrokerProcess[] = []

  static async launch(options: BenchClusterOptions): Promise<BenchCluster> {
    const { kafkaVersion, controllerCount, brokerCount, settings } = options
    const cluster = new BenchCluster(kafkaVersion === undefined ? 'ottla' : `kafka ${kafkaVersion}`)
    const ports = await freePorts(controllerCount)
    const controllerPorts = new Map(ports.map((port, index) => [index + 1, port]))
    const launch = async (id: number, role: ClusterNodeOptions['role']) => {
      const node = { id, role, clusterId: CLUSTER_ID, controllerPorts, isForBenchmark: true }
      const program = kafkaVersion === undefined ? ottlaNode(node) : await kafkaNode(kafkaVersion, node)
      const port = controllerPorts.get(id)
      return BrokerProcess.launch(program, {
        settings,
        readyWithinMs: READY_WITHIN_MS,
        ...(port === undefined ? {} : { ports: [port] }),
      })
    }
    try {
      const launchController = async (id: number) => cluster.controllers.set(id, await launch(id, 'controller'))
      await Promise.all([...controllerPorts.keys()].map(launchController))
      // Store brokers in ID order, regardless of which starts first.
      const launchBroker = async (_: unknown, index: number) => {
        cluster.brokers[index] = await launch(FIRST_BROKER_ID + index, 'broker')
      }
      await Promise.all(Array.from({ length: brokerCount }, launchBroker))
      return cluster
    } catch (error) {
      await cluster.dispose()
      throw error
    }
  }

  private constructor(name: string) {
    this.name = name
  }

  /** Waits until a controller other than `except` reports a leader other than `except`. */
  async leader(except = -1): Promise<number> {
    const asked = [...this.controllers].filter(([id]) => id !== except).map(([, node]) => node)
    const pipelines = await Promise.all(asked.map((node) => Pipeline.open(node)))
    let found = -1
    const askUntilFound = async (pipeline: Pipeline) => {
      while (found === -1) {
        const { controllerId } = await pipeline.ask(describeClusterApi, 1, { endpointType: CONTROLLERS })
        if (controllerId !== -1 && controllerId !== except) found = controllerId
      }
    }
    try {
      await Promise.race(pipelines.map(askUntilFound))
      return found
    } finally {
      for (const pipeline of pipelines) pipeline.close()
    }
  }

  async dispose(): Promise<void> {
    await Promise.allSettled([...this.brokers, ...this.controllers.values()].map((node) => node.dispose()))
  }
}
