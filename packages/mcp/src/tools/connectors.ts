import { listing, name, pageResult, paging, tool } from '../tool.ts'

const HIDDEN_TRACE = 'Hidden, because an error can quote records with masked fields. See the log of the worker.'

export const connectorTools = [
  tool({
    name: 'list_connectors',
    description: 'Lists the connectors of Kafka Connect with their states and numbers of failed tasks.',
    input: paging,
    run: async (input, { operations }) => pageResult(await operations.read('connectors', listing(input)), 'connectors'),
  }),

  tool({
    name: 'describe_connector',
    description:
      'Shows the state of a connector and its tasks, the error of each that has failed, and its settings without secrets.',
    input: { connector: name },
    async run(input, { operations, hasMasks }) {
      const { connector, tasks, ...described } = await operations.read('connector', { name: input.connector })
      const masked = <State extends { readonly trace?: string }>(state: State) =>
        hasMasks && state.trace ? { ...state, trace: HIDDEN_TRACE } : state
      return { ...described, connector: masked(connector), tasks: tasks.map(masked) }
    },
  }),
]
