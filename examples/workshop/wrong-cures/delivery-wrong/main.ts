import { deliveryBooks } from '../../delivery/books.js';
import { runParticipant } from '../../run-participant.js';
import { bookDelivery } from './book-delivery.js';

await runParticipant(bookDelivery, deliveryBooks);
