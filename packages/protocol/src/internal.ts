export {
  brokerFaultQuery,
  brokerFaultReport,
  fenceCondition,
  padding,
  paddingQuery,
} from './generated/records/internal.ts'
