import { alterConfigsApi, describeConfigsApi } from '@ottla/protocol/messages'
import type { Connection } from '../../connection/connection.ts'
import { ConfigResourceTypes } from '../enumerations.ts'
import { KafkaJSBrokerNotFound } from '../errors.ts'
import type { Admin, ConfigEntries } from '../types/admin.ts'
import { type AdminContext, checkArgument, checkEach } from './admin-context.ts'
import { throwFirst } from './topics.ts'

interface Resource {
  readonly type: ConfigResourceTypes
  readonly name: string
}

interface Answer {
  readonly resourceType: number
  readonly resourceName: string
}

export function configMethods(context: AdminContext): Pick<Admin, 'describeConfigs' | 'alterConfigs'> {
  /** Sends broker resources to their broker and all others to the controller. Returns the results in input order. */
  const atBrokers = async <One extends Resource, Result extends Answer>(
    resources: readonly One[],
    ask: (connection: Connection, resources: readonly One[]) => Promise<Result[]>,
  ): Promise<Result[]> => {
    const answers = await context.atController(async (controller, client) => {
      const ofBroker = resources.filter(({ type }) => brokerTypes.includes(type))
      const others = resources.filter(({ type }) => !brokerTypes.includes(type))
      const unknown = ofBroker.find(({ name }) => !client.cluster.metadata.brokers.has(Number(name)))
      if (unknown !== undefined)
        throw new KafkaJSBrokerNotFound(`Broker ${unknown.name} not found in the cached metadata`)
      const asked = ofBroker.map(async (one) => ask(await client.connectionTo(Number(one.name)), [one]))
      if (others.length > 0) asked.push(ask(controller, others))
      return (await Promise.all(asked)).flat()
    })
    const place = ({ resourceType, resourceName }: Answer) =>
      resources.findIndex(({ type, name }) => type === resourceType && name === resourceName)
    return answers.sort((left, right) => place(left) - place(right))
  }

  return {
    async describeConfigs({ resources, includeSynonyms = false }) {
      checkResources(resources)
      for (const one of resources) {
        const { configNames } = one
        const isRight = configNames === undefined || configNames === null || Array.isArray(configNames)
        checkArgument(isRight, `Invalid resource configNames ${configNames}: ${JSON.stringify(one)}`)
      }
      const described = await atBrokers(resources, async (connection, asked) => {
        const { results } = await connection.send(describeConfigsApi, {
          resources: asked.map(({ type, name, configNames }) => ({
            resourceType: type,
            resourceName: name,
            configurationKeys: configNames?.length ? configNames : null,
          })),
          includeSynonyms,
        })
        throwFirst(results)
        return results
      })
      return {
        throttleTime: 0,
        resources: described.map(({ errorCode, errorMessage, resourceName, resourceType, configs }) => ({
          errorCode,
          errorMessage: errorMessage as string,
          resourceName,
          resourceType,
          configEntries: configs.map(
            (config): ConfigEntries => ({
              configName: config.name,
              configValue: config.value as string,
              readOnly: config.readOnly,
              configSource: config.configSource,
              isSensitive: config.isSensitive,
              isDefault: config.isDefault || config.configSource === DEFAULT,
              configSynonyms: config.synonyms.map(({ name, value, source }) => {
                return { configName: name, configValue: value as string, configSource: source }
              }),
            }),
          ),
        })),
      }
    },

    async alterConfigs({ resources, validateOnly = false }) {
      checkResources(resources)
      checkEach(
        resources,
        ({ configEntries }) => Array.isArray(configEntries),
        (one) => `Invalid resource configEntries ${one.configEntries}: ${JSON.stringify(one)}`,
      )
      checkEach(
        resources,
        (one) => one.configEntries.every(({ name, value }) => typeof name === 'string' && typeof value === 'string'),
        (one) => `Invalid resource config value: ${JSON.stringify(one)}`,
      )
      const altered = await atBrokers(resources, async (connection, asked) => {
        const { responses } = await connection.send(alterConfigsApi, {
          resources: asked.map(({ type, name, configEntries: configs }) => ({
            resourceType: type,
            resourceName: name,
            configs,
          })),
          validateOnly,
        })
        throwFirst(responses)
        return responses
      })
      return { resources: altered }
    },
  }
}

const DEFAULT = 5
const brokerTypes: readonly ConfigResourceTypes[] = [ConfigResourceTypes.BROKER, ConfigResourceTypes.BROKER_LOGGER]

function checkResources(resources: readonly Resource[]): void {
  checkArgument(Array.isArray(resources), `Invalid resources array ${resources}`)
  checkArgument(resources.length > 0, 'Resources array cannot be empty')
  const types: readonly unknown[] = Object.values(ConfigResourceTypes)
  checkEach(
    resources,
    ({ type }) => types.includes(type),
    (one) => `Invalid resource type ${one.type}: ${JSON.stringify(one)}`,
  )
  checkEach(
    resources,
    ({ name }) => typeof name === 'string' && name !== '',
    (one) => `Invalid resource name ${one.name}: ${JSON.stringify(one)}`,
  )
}
