import { describeHistory } from './describe-history.ts'

describeHistory('rolling restart')
