import { describeHistory } from './describe-history.ts'

describeHistory('idle')
