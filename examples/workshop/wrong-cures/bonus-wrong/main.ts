import { bonusBooks } from '../../bonus/books.js';
import { runParticipant } from '../../run-participant.js';
import { awardPoints } from './award-points.js';

await runParticipant(awardPoints, bonusBooks);
